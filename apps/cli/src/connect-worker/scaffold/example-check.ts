/**
 * Renders the test file of a generated example connector. The example source and the example sink both use a directory
 * as their external system; `lines` holds the test code that differs between them.
 */
export function testOf(check: string, imports: string, lines: readonly string[], properties = 'folder'): string {
  return `import assert from 'node:assert/strict'
import { mkdtemp, ${imports}, rename, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ${check} } from '@ottla/connect/testing'
import connector from './index.js'

test('the connector neither loses nor duplicates records under worker faults', async (context) => {
  const { problems, skipped } = await ${check}(connector, {
    delivery: 'exactly-once',
    prepare: async () => {
      const folder = await mkdtemp(join(tmpdir(), 'connector-'))
      return {
        properties: { defaults: 'safe-v2', ${properties} },
${lines.map((line) => `        ${line}\n`).join('')}        outage: async () => {
          await rename(folder, \`\${folder}-away\`)
          return () => rename(\`\${folder}-away\`, folder)
        },
        close: () => rm(folder, { recursive: true }),
      }
    },
  })
  for (const line of skipped) context.diagnostic(\`skipped \${line}\`)
  assert.deepEqual(problems, [])
})
`
}
