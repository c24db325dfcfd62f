import { HttpError } from '@ottla/http-server'
import { defineLogger } from '@ottla/platform'
import { expect, it } from 'vitest'
import { Audit } from './audit.ts'

it('does not log the error of a call whose input it hides, because a parser quotes that input', async () => {
  const lines: unknown[] = []
  const logger = defineLogger({ isEnabled: () => true, write: (_level, fields) => void lines.push(fields) })
  const audit = new Audit({ clock: { now: () => 0 } as never, logger })
  const who = { user: 'ann', address: '127.0.0.1', action: 'run-sql' }
  const failing = audit.recordCall(
    who,
    () => '?',
    "'hunter2'",
    () => Promise.reject(new HttpError(400, "found 'hunter2'")),
  )
  await expect(failing).rejects.toThrow('hunter2')
  expect(lines).toMatchObject([{ details: '"?"', outcome: 'failed: status 400' }])
})
