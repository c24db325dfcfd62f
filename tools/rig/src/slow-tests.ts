/** Whether the slow tests run too. `npm test` skips them by default. */
export const RUNS_SLOW_TESTS = Boolean(process.env.OTTLA_TEST_ALL)

/** The reason that a skipped slow test reports. */
export const SLOW_TEST = 'slow: runs with OTTLA_TEST_ALL=1'
