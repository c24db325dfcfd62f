import { existsSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { REPORT_FILE } from './test-report.mjs'
import { memberFiles, root } from './workspace.mjs'

/** Prints one line per package as its tests finish, and totals the counts. */
export class TestSummary {
  total = { passed: 0, failed: 0, skipped: 0 }
  /** One line for each failed test. */
  failures = []
  /** The members that have tests and have not reported yet. */
  pending = new Set(
    memberFiles('package.json')
      .filter((file) => JSON.parse(readFileSync(join(root, file), 'utf8')).scripts?.test !== undefined)
      .map(dirname),
  )
  #startedMs = Date.now()

  constructor() {
    for (const member of this.pending) rmSync(join(root, member, REPORT_FILE), { force: true })
  }

  printNewReports() {
    for (const member of this.pending) {
      const file = join(root, member, REPORT_FILE)
      // turbo creates the file before it fills it from the cache.
      const json = existsSync(file) ? readFileSync(file, 'utf8') : ''
      if (!json.endsWith('}')) continue
      const report = JSON.parse(json)
      this.pending.delete(member)
      for (const key of Object.keys(this.total)) this.total[key] += report[key]
      this.failures.push(...report.failures)
      const counts = `${report.passed} passed${report.failed > 0 ? `, ${report.failed} failed` : ''}`
      const duration = report.endedMs < this.#startedMs ? 'cached' : `${report.seconds.toFixed(0)} s`
      console.log(`${report.failed > 0 ? 'FAILED' : 'ok'}  ${member}: ${counts} (${duration})`)
      for (const [reason, count] of Object.entries(report.skipReasons))
        console.log(`      skipped ${count} in ${reason}`)
    }
  }
}
