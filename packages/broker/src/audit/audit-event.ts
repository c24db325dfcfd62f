import type { AuditFacts } from '@ottla/broker-config'

/** One line of the audit log, without the timestamp and node id. No field ever holds a secret. */
export interface AuditEvent extends AuditFacts {
  readonly clientId?: string | null
  readonly correlationId?: number
  /** Set if a broker forwarded the request to this controller. */
  readonly forwarded?: true | undefined
  readonly mechanism?: string | undefined
  readonly claimedUser?: string | undefined
  /** Why a login failed, or the ACL rule that decided an authorization. */
  readonly reason?: string | undefined
  /** The details of a requested change, such as the names of the configs. */
  readonly detail?: string | undefined
  readonly error?: string | undefined
}
