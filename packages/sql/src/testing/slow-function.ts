import { defineScalarFunction } from '../functions/user/define.ts'

/**
 * Defines `HAS_YIELDED(n)`, which blocks the thread for longer than a time slice. It returns whether the event loop has
 * run since its previous call.
 */
export function defineHasYielded() {
  let hasYielded = true
  return defineScalarFunction({
    name: 'HAS_YIELDED',
    parameters: ['n INT'],
    returns: 'BOOLEAN',
    run() {
      const result = hasYielded
      hasYielded = false
      setImmediate(() => (hasYielded = true))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60)
      return result
    },
  })
}
