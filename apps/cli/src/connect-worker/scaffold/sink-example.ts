import { testOf } from './example-check.ts'

/** Returns the source, test and settings of a working example sink. `className` contains only letters and digits. */
export function sinkExample(className: string) {
  const source = `import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defineSink, uniqueTopicOf } from '@ottla/connect'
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
    identifiesByOffset: true,
    async put(records) {
      for (const record of records) {
        const { originalPartition, originalOffset, value } = record
        // A null value is a tombstone.
        if (value === null) continue
        const file = join(folder, \`\${uniqueTopicOf(record)}-\${originalPartition}-\${originalOffset}.json\`)
        const text = JSON.stringify(value, (_name, part) => (typeof part === 'bigint' ? String(part) : part))
        await writeFile(file, text, { flush: true })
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
