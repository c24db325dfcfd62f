import { expect, it } from 'vitest'
import { program } from '../program/all-commands.ts'

it('rejects an invalid listen address before connecting', async () => {
  const run = program().parseAsync(['schema-registry', 'start', '--listen', '8081'], { from: 'user' })
  await expect(run).rejects.toThrow("--listen: '8081' is not host:port; use 127.0.0.1:8081, or :8081 for all addresses")
})
