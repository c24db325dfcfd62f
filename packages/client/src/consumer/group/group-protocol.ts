import type { ApiSpec, MaybePromise, MessageInput } from '@ottla/protocol'

/** A member's identity in one generation of its group, which the coordinator checks in every request. */
export interface Generation {
  readonly memberId: string
  readonly generationId: number
  /** The protocol that the coordinator selected for the group. */
  readonly protocolName: string
}

/** The metadata that one member sent in JoinGroup. */
export interface JoinedMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly metadata: Uint8Array
}

/** The input of the group leader's assignment. */
export interface Round extends Generation {
  readonly members: readonly JoinedMember[]
}

/**
 * The application-specific part of a classic group, such as consumers, Connect workers or schema registries: the
 * metadata that members send, and how the leader assigns work. The member awaits each callback and keeps sending
 * heartbeats meanwhile.
 */
export interface GroupProtocol {
  /** The protocol type, such as `consumer`, `connect` or `sr`. It must be the same for all members. */
  readonly type: string
  /**
   * Revokes whatever the member may not keep during a rebalance. If `isLost` is set, the member has been removed from
   * the group and others may already own its assignment.
   */
  prepareJoin?(options: { readonly generation: Generation | undefined; readonly isLost: boolean }): void | Promise<void>
  /** Returns the supported protocols with their metadata, in order of preference. */
  protocols(): MaybePromise<readonly { readonly name: string; readonly metadata: Uint8Array }[]>
  /** Computes the assignments; called only on the group leader. Members without an entry receive empty bytes. */
  assign(round: Round): MaybePromise<ReadonlyMap<string, Uint8Array>>
  /** Applies this member's assignment. */
  onAssigned(assignment: Uint8Array, generation: Generation): void | Promise<void>
  /** Called as soon as the member learns that it was removed. `prepareJoin` follows, but may be delayed. */
  onLost?(): void
}

/**
 * Sends requests to a group's coordinator. Rejects with a `ConnectionError`, or with a `KafkaError` if there is no
 * coordinator.
 */
export interface CoordinatorLink {
  /** Sends the request that `request` builds for the negotiated version. */
  send<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: (version: number) => MessageInput<Request>,
    options?: CoordinatorSendOptions,
  ): Promise<Response>
  /** Drops the cached coordinator, so that the next request looks it up again. */
  forget(): void
}

export interface CoordinatorSendOptions {
  readonly timeoutMs?: number
  readonly versionMax?: number
  /** Uses a connection that is not blocked by a pending JoinGroup or SyncGroup. */
  readonly isUrgent?: boolean
}
