import { ottlaFile } from '../ottla-program.ts'
import { AppProcess } from './app-process.ts'

const READY_WITHIN_MS = 60_000

export interface RestProcess {
  readonly url: string
  readonly process: AppProcess
}

/** Starts `ottla rest` on a free port and waits until it is ready. */
export async function startRestProcess(bootstrap: string): Promise<RestProcess> {
  const args = [ottlaFile(), 'rest', '--bootstrap-server', bootstrap, '--listen', '127.0.0.1:0']
  const app = new AppProcess('ottla rest', process.execPath, args)
  try {
    const [, url] = await app.printed(/REST proxy on (\S+)/, READY_WITHIN_MS)
    return { url: url!, process: app }
  } catch (error) {
    await app.kill()
    throw error
  }
}
