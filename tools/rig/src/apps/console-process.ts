import { ottlaFile } from '../ottla-program.ts'
import { AppProcess } from './app-process.ts'

const READY_WITHIN_MS = 120_000

/** Runs `ottla console` on a free port. The CLI must already be built; launching a broker builds it. */
export class ConsoleProcess extends AppProcess {
  url = ''

  static async start(bootstrap: string, ...flags: string[]): Promise<ConsoleProcess> {
    const args = [ottlaFile(), 'console', '-b', bootstrap, '--listen', '127.0.0.1:0', ...flags]
    const started = new ConsoleProcess('the console', process.execPath, args)
    started.url = (await started.printed(/console on (\S+)\n/, READY_WITHIN_MS))[1]!
    return started
  }
}
