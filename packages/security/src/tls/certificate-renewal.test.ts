import { TestAuthority } from '@ottla/platform/testing'
import { expect, it } from 'vitest'
import { findRenewalProblem } from './certificate-renewal.ts'

const authority = new TestAuthority()
const year = (number: number) => new Date(Date.UTC(number, 0))

function identity(from: number, to: number) {
  const { certificate, key } = authority.issue({ name: 'broker', notBefore: year(from), notAfter: year(to) })
  return { certificateChain: certificate, key }
}

it('lets only a valid certificate replace a valid one', () => {
  const [valid, expired, future] = [identity(2020, 2030), identity(2020, 2021), identity(2028, 2030)]
  const nowMs = year(2025).getTime()
  expect(findRenewalProblem(valid, expired, nowMs)?.message).toContain('expired')
  expect(findRenewalProblem(valid, future, nowMs)?.retryAtMs).toBe(year(2028).getTime())
  expect(findRenewalProblem(valid, valid, nowMs)).toBeUndefined()
  expect(findRenewalProblem(expired, expired, nowMs)).toBeUndefined()
})
