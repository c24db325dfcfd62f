import { createPrivateKey, X509Certificate } from 'node:crypto'
import { type Clock, messageOf, type Timer, type TlsIdentity } from '@ottla/platform'
import { findRenewalProblem } from '@ottla/security'
import { CertificateExpiry } from '@ottla/security/internal/certificate-expiry'
import type { HttpLogger } from './fastify-logging.ts'

const CHECK_EVERY_MS = 1_000

interface Certificates {
  readonly identity: TlsIdentity
  /** The CA certificates for clients, if they must present a certificate. */
  readonly authorities: string | undefined
}

/** The certificates that this process serves, by the listeners' addresses. */
const served = new Map<string, CertificateExpiry>()

/**
 * Returns the time that is left for each HTTPS server of this process.
 *
 * @internal
 */
export function listCertificateLifetimes(nowMs: number): { listener: string; remainingSeconds: number }[] {
  return Array.from(served, ([listener, expiry]) => ({ listener, remainingSeconds: expiry.remainingSeconds(nowMs) }))
}

/** Calls `apply` whenever the files of an identity have new, usable content. Returns a function that stops watching. */
export function watchCertificates(
  first: Certificates,
  { clock, logger, listener }: { readonly listener: string; readonly clock: Clock; readonly logger: HttpLogger },
  apply: (renewed: Certificates) => void,
): () => void {
  const { reload } = first.identity
  served.set(listener, new CertificateExpiry(first.identity))
  let current = first
  let lastReason: string | undefined
  let timer: Timer | undefined
  const renew = async () => {
    if (reload === undefined) return
    const { identity = current.identity, authorities = current.authorities } = await reload()
    const next = { identity, authorities: first.authorities && authorities }
    if (JSON.stringify(next) === JSON.stringify(current)) return
    checkUsable(current.identity, identity, clock.now())
    apply(next)
    current = next
    if (timer !== undefined) served.set(listener, new CertificateExpiry(identity))
    logger.info?.({}, 'reloaded the TLS certificate')
  }
  const check = async () => {
    const reason = await renew().then(() => undefined, messageOf)
    if (reason !== undefined && reason !== lastReason)
      logger.error({ reason }, 'cannot reload the TLS certificate; keeping the previous one')
    lastReason = reason
    served.get(listener)?.warnIfDue(listener, clock.now(), logger)
    if (timer !== undefined) timer = checkLater()
  }
  const checkLater = () => clock.setTimer(CHECK_EVERY_MS, () => void check())
  timer = checkLater()
  return () => {
    timer?.cancel()
    timer = undefined
    served.delete(listener)
  }
}

function checkUsable(before: TlsIdentity, after: TlsIdentity, nowMs: number): void {
  // The two files are not replaced at the same moment, and OpenSSL notices a mismatch only between keys of one type.
  const key = createPrivateKey({ key: after.key, passphrase: after.keyPassword })
  if (!new X509Certificate(after.certificateChain).checkPrivateKey(key))
    throw new Error('the key does not belong to the certificate')
  const problem = findRenewalProblem(before, after, nowMs)
  if (problem !== undefined) throw new Error(problem.message)
}
