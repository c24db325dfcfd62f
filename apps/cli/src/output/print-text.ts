import { once } from 'node:events'

/** One for all that wait at the same time: each listener of their own would be one too many for a topic of many partitions. */
let drained: Promise<unknown> | undefined

/** Writes to standard output and waits while its reader is slower than we are, so that nothing piles up. */
export async function printText(text: string | Uint8Array): Promise<void> {
  if (text.length === 0 || process.stdout.write(text)) return
  drained ??= once(process.stdout, 'drain').finally(() => {
    drained = undefined
  })
  await drained
}

/** Resolves when the text has left the process, for callers that record what they have printed. */
export function printFlushed(text: string | Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => (error ? reject(error) : resolve()))
  })
}

/** A reader that has seen enough (`| head`) closes the pipe; that is not a failure. */
export function endWithReader(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit()
  process.stderr.write(`ottla: standard output cannot be written: ${error.message}\n`)
  process.exit(1)
}

/** Runs work that has to clean up when the pipe closes. Its `printFlushed` rejects then, and the process goes on. */
export async function outlivingReader(work: () => Promise<void>): Promise<void> {
  const ignore = () => undefined
  const wasWatched = process.stdout.listeners('error').includes(endWithReader)
  process.stdout.on('error', ignore).off('error', endWithReader)
  try {
    await work()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
  } finally {
    if (wasWatched) process.stdout.on('error', endWithReader)
    process.stdout.off('error', ignore)
  }
}

export function print(...lines: readonly string[]): void {
  process.stdout.write(lines.map((line) => `${line}\n`).join(''))
}
