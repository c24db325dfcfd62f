import { TestAuthority } from '@ottla/platform/testing'
import { expect, it } from 'vitest'
import { CertificateExpiry } from './certificate-expiry.ts'

const DAY_MS = 86_400_000

it('counts down to the first end in the chain, and warns once a day in the last 30', () => {
  const authority = new TestAuthority()
  const endMs = Date.UTC(2040, 0, 1)
  const issue = (timeMs: number) => authority.issue({ name: 'kafka-1', notAfter: new Date(timeMs) }).certificate
  const unrelated = issue(endMs - 900 * DAY_MS)
  const expiry = new CertificateExpiry({ key: '', certificateChain: issue(endMs + DAY_MS) + issue(endMs) }, unrelated)
  expect(expiry.remainingSeconds(endMs - 5000)).toBe(5)
  const logged: string[] = []
  for (const days of [-31, -30, -29.5, -29, 1])
    expiry.warnIfDue('CLIENTS', endMs + days * DAY_MS, { warn: (_, message) => void logged.push(`${days} ${message}`) })
  expect(logged).toEqual([
    '-30 the certificate expires soon',
    '-29 the certificate expires soon',
    '1 the certificate has expired',
  ])
})
