import { testOf } from './example-check.ts'

/** Returns the source, test and settings of a working example source. `className` contains only letters and digits. */
export function sourceExample(className: string) {
  const source = `import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defineSource } from '@ottla/connect'
import { z } from 'zod'

/** Reads a directory's .txt files in name order. Each becomes one record, and must be complete when it appears. */
export default defineSource({
  name: '${className}',
  version: '0.1.0',
  settings: {
    folder: z.string().min(1).describe('The directory to read.'),
    topic: z.string().min(1).describe('The topic to write to.'),
    'batch.size': z.int32().positive().default(100).describe('The maximum number of files per poll.'),
  },
  supportsExactlyOnce: () => true,
  async start({ folder, topic, 'batch.size': batchSize }, { offsetOf }) {
    const sourcePartition = { folder }
    let last = String((await offsetOf(sourcePartition))?.name ?? '')
    const recordOf = async (name: string) => {
      const value = await readFile(join(folder, name), 'utf8')
      return { topic, key: name, value, sourcePartition, sourceOffset: { name } }
    }
    return {
      async poll() {
        const names = (await readdir(folder)).filter((name) => name.endsWith('.txt') && name > last)
        const records = await Promise.all(names.sort().slice(0, batchSize).map(recordOf))
        last = records.at(-1)?.key ?? last
        return records
      },
    }
  },
})
`
  const functions = [
    'add: async (ids) => {',
    '  for (const id of ids) {',
    "    await writeFile(join(folder, 'draft'), String(id))",
    `    await rename(join(folder, 'draft'), join(folder, \`\${String(id).padStart(4, '0')}.txt\`))`,
    '  }',
    '},',
    'idOf: ({ value }) => Number(value),',
  ]
  const test = testOf('checkSource', 'writeFile', functions, "folder, topic: 'items'")
  return { source, test, settings: ['topic=items', 'folder=/tmp/items'] }
}
