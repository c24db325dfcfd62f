/**
 * A set-up file of vitest. Node adds an error listener to the standard streams for each live worker thread. A test
 * process keeps the idle threads of many files, so the next listener could cause a false warning of a leak.
 */
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(Number.POSITIVE_INFINITY)
