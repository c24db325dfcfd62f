import { testOf } from './example-check.ts'

/** Returns the source, test and settings of a working example sink. `className` contains only letters and digits. */
export function sinkExample(className: string) {
  const source = `import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defineSink, RetriableError } from '@ottla/connect'
import { z } from 'zod'

/** Writes each record to its own file. A redelivered record overwrites its file, so there are no duplicates. */
export default defineSink({
  name: '${className}',
  version: '0.1.0',
  settings: {
    folder: z.string().min(1).describe('The directory to write to. It must exist.'),
  },
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  start: ({ folder }) => ({
    async put(records) {
      for (const { originalTopic, originalPartition, originalOffset, value } of records) {
        // A null value is a tombstone.
        if (value === null) continue
        const file = join(folder, \`\${originalTopic}-\${originalPartition}-\${originalOffset}.json\`)
        const text = JSON.stringify(value, (_name, part) => (typeof part === 'bigint' ? String(part) : part))
        await writeFile(file, text, { flush: true }).catch((cause: Error) => {
          // The worker retries the same records. Any other error fails the task.
          throw new RetriableError(cause.message, { cause })
        })
      }
    },
  }),
})
`
  const test = testOf('checkSink', 'readdir, readFile', [
    'written: async () => {',
    "  const texts = await Promise.all((await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8')))",
    '  return texts.map((text) => JSON.parse(text).id)',
    '},',
  ])
  return { source, test, settings: ['topics=items', 'folder=/tmp/items'] }
}
