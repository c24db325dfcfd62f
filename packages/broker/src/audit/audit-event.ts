import type { AuditFacts } from '@ottla/broker-config'

/** One line of the audit log, without its time and node. No field ever holds a secret. */
export interface AuditEvent extends AuditFacts {
  readonly clientId?: string | null
  readonly correlationId?: number
  /** A broker has passed the request on to this controller. */
  readonly forwarded?: true | undefined
  readonly mechanism?: string | undefined
  readonly claimedUser?: string | undefined
  /** Why a login has failed, or the rule that has decided. */
  readonly reason?: string | undefined
  /** What a change asked for. */
  readonly detail?: string | undefined
  readonly error?: string | undefined
}
