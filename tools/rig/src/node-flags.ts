/** V8 flags that save CPU time in test workers and short-lived tools. Ottla's own processes run without them, as in production. */
export const SHORT_RUN_NODE_FLAGS = [
  // Simulated brokers allocate quickly, and most of their objects die in a young generation of this size.
  '--max-semi-space-size=64',
  // Other tests already use every core.
  '--single-threaded-gc',
  // A later test file would compile the discarded functions again.
  '--no-flush-bytecode',
  // Most functions do not run long enough to pay for their optimization, and inlining is the costly part.
  '--no-turbo-inlining',
]
