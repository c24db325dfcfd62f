/** The result of one member's tests. turbo caches the file, so a cached run is counted like a fresh one. */
import { renameSync, writeFileSync } from 'node:fs'

export const REPORT_FILE = '.test-report.json'

/** A vitest reporter that writes the counts, the failures and the reasons for skips to the file in OTTLA_TEST_REPORT. */
export default class ReportWriter {
  #startedMs = performance.now()

  onTestRunEnd(modules, unhandledErrors) {
    // An error outside a test, as in an import or a hook, counts as one failure.
    const report = { passed: 0, failed: unhandledErrors.length, skipped: 0, skipReasons: {}, endedMs: Date.now() }
    report.failures = unhandledErrors.map((error) => describeFailure('an unhandled error', error))

    for (const module of modules) {
      const failedBefore = report.failed
      for (const test of module.children.allTests()) {
        const { state, note, errors } = test.result()
        if (state === 'passed') report.passed++
        else if (state === 'failed') {
          report.failed++
          report.failures.push(describeFailure(`${module.relativeModuleId} > ${test.fullName}`, errors[0]))
        } else {
          const reason = `${module.relativeModuleId}: ${note ?? test.fullName.split(' > ')[0]}`
          report.skipped++
          report.skipReasons[reason] = (report.skipReasons[reason] ?? 0) + 1
        }
      }
      if (!module.ok() && report.failed === failedBefore) {
        report.failed++
        report.failures.push(describeFailure(module.relativeModuleId, module.errors()[0]))
      }
    }
    report.seconds = (performance.now() - this.#startedMs) / 1000
    // Write atomically, because `npm test` watches for this file.
    const file = process.env.OTTLA_TEST_REPORT
    writeFileSync(`${file}.tmp`, JSON.stringify(report))
    renameSync(`${file}.tmp`, file)
  }
}

function describeFailure(place, error) {
  const line = error?.stacks?.find(({ file }) => file.endsWith('.test.ts'))?.line
  const message = (error?.message ?? 'a hook failed').replace(/\s+/g, ' ').slice(0, 300)
  return `${place}${line === undefined ? '' : ` (line ${line})`}: ${message}`
}
