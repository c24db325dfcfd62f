// @module-tag end-to-end
// @module-tag long
import { expect, test } from 'vitest'
import { killConnectors } from './index.ts'

test('the bundled connectors copy CSV rows to S3, Redis and an HTTP API, and from that API to S3', async () => {
  const lines: string[] = []
  await killConnectors({ rounds: 0, rows: 200, say: (line) => lines.push(line) })
  expect(lines.slice(-2)).toEqual([
    'orders: 200 rows in S3, each once and in order',
    'echo: 200 rows in S3, each once and in order',
  ])
})
