import { X509Certificate } from 'node:crypto'
import { gauge, type Logger, maxOf, minOf, type TlsIdentity } from '@ottla/platform'

const DAY_MS = 24 * 60 * 60 * 1000
const WARN_WITHIN_MS = 30 * DAY_MS

/** @internal */
export const certificateExpiryMetric = gauge(
  'ottla_tls_certificate_remaining_seconds',
  ['listener'],
  "Time until a listener's certificate, or one that has signed it, expires. The HTTPS servers have it too.",
)

/** @internal */
export function parseCertificates(pem: string): X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    (one) => new X509Certificate(one),
  )
}

/**
 * The time after which peers reject a server's certificate.
 *
 * @internal
 */
export class CertificateExpiry {
  readonly #endMs: number
  #warnedMs = Number.NEGATIVE_INFINITY

  /** Of `authorities`, only the chain's issuer counts, because a bundle often has unrelated ones that have expired. */
  constructor({ certificateChain }: TlsIdentity, authorities = '') {
    const endOf = ({ validTo }: X509Certificate) => Date.parse(validTo)
    const chain = parseCertificates(certificateChain)
    const issuers = parseCertificates(authorities).filter((authority) => chain.at(-1)?.checkIssued(authority))
    this.#endMs = minOf([...chain.map(endOf), ...(issuers.length > 0 ? [maxOf(issuers.map(endOf))] : [])])
  }

  remainingSeconds(nowMs: number): number {
    return Math.floor((this.#endMs - nowMs) / 1000)
  }

  /** Logs once a day, from 30 days before the end. */
  warnIfDue(listener: string, nowMs: number, logger: Partial<Pick<Logger, 'warn'>>): void {
    if (this.#endMs - nowMs > WARN_WITHIN_MS || nowMs - this.#warnedMs < DAY_MS) return
    this.#warnedMs = nowMs
    const fields = { listener, validTo: new Date(this.#endMs).toISOString() }
    logger.warn?.(fields, this.#endMs < nowMs ? 'the certificate has expired' : 'the certificate expires soon')
  }
}
