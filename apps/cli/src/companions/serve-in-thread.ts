import { parentPort } from 'node:worker_threads'
import { exitCode } from '@ottla/app-kit/exit-code'
import { explain } from '../errors/report.ts'
import type { Companion } from './companion.ts'
import type { StartOutcome } from './companion-thread.ts'

/** The other side of `startInThread`: reports how the start went, and stops the companion when the broker says so. */
export function serveInThread(starting: Promise<Companion>): void {
  const report = (outcome: StartOutcome) => parentPort?.postMessage(outcome)
  starting.then(
    (companion) => {
      // In a thread, `exit` ends the thread alone.
      parentPort?.once('message', () => void companion.stop().then(() => process.exit(exitCode.done)))
      report({ url: companion.url })
    },
    (error: unknown) => report({ problem: explain(error).text ?? String(error) }),
  )
}
