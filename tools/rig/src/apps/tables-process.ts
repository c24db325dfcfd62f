import { ottlaFile } from '../ottla-program.ts'
import { AppProcess } from './app-process.ts'

/** Starts `ottla tables start` on a free port. */
export async function startTablesProcess(
  bootstrap: string,
  ...args: string[]
): Promise<{ readonly uri: string } & AsyncDisposable> {
  const server = new AppProcess('the table server', process.execPath, [
    ottlaFile(),
    'tables',
    'start',
    '-b',
    bootstrap,
    '--listen',
    '127.0.0.1:0',
    ...args,
  ])
  const [, uri] = await server.printed(/Table server on (\S+) /, 120_000)
  return { uri: uri!, [Symbol.asyncDispose]: () => server.stop() }
}
