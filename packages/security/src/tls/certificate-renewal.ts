import { X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@ottla/platform'

export interface RenewalProblem {
  readonly message: string
  /** When the new certificate becomes valid; Infinity if it has expired. */
  readonly retryAtMs: number
}

/**
 * Returns the reason why certificate `after` must not replace `before`, if there is one: peers accept the old
 * certificate now, but would reject the new one.
 */
export function findRenewalProblem(
  before: TlsIdentity | undefined,
  after: TlsIdentity | undefined,
  nowMs: number,
): RenewalProblem | undefined {
  if (before === undefined || after === undefined || validityProblem(before, nowMs) !== undefined) return undefined
  return validityProblem(after, nowMs)
}

function validityProblem({ certificateChain }: TlsIdentity, nowMs: number): RenewalProblem | undefined {
  const { validFrom, validTo } = new X509Certificate(certificateChain)
  if (Date.parse(validTo) < nowMs) {
    return { message: `the new certificate expired on ${validTo}`, retryAtMs: Number.POSITIVE_INFINITY }
  }
  const retryAtMs = Date.parse(validFrom)
  return retryAtMs > nowMs ? { message: `the new certificate is not valid before ${validFrom}`, retryAtMs } : undefined
}
