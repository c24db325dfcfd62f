import { once } from 'node:events'

/** A `drain` promise shared by all waiting writers. One listener per partition would exceed Node's listener limit. */
let drained: Promise<unknown> | undefined

/** Writes to standard output and waits for `drain`, so that a slow reader applies backpressure. */
export async function printText(text: string | Uint8Array): Promise<void> {
  if (text.length === 0 || process.stdout.write(text)) return
  drained ??= once(process.stdout, 'drain').finally(() => {
    drained = undefined
  })
  await drained
}

/**
 * Writes to standard output and resolves once the data is flushed, for callers that commit the records they printed.
 */
export function printFlushed(text: string | Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => (error ? reject(error) : resolve()))
  })
}

/**
 * Handles an error on standard output. EPIPE exits normally, since a reader such as `head` closes the pipe when it has
 * enough.
 */
export function onStdoutError(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit()
  process.stderr.write(`ottla: standard output cannot be written: ${error.message}\n`)
  process.exit(1)
}

/** Runs work that must clean up if the pipe closes. On EPIPE, `printFlushed` rejects instead of the process exiting. */
export async function survivingClosedPipe(work: () => Promise<void>): Promise<void> {
  const ignore = () => undefined
  const wasWatched = process.stdout.listeners('error').includes(onStdoutError)
  process.stdout.on('error', ignore).off('error', onStdoutError)
  try {
    await work()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
  } finally {
    if (wasWatched) process.stdout.on('error', onStdoutError)
    process.stdout.off('error', ignore)
  }
}

export function print(...lines: readonly string[]): void {
  printLines(lines)
}

export function printLines(lines: Iterable<string>): void {
  process.stdout.write(Array.from(lines, (line) => `${line}\n`).join(''))
}
