import type { ApiSpec, MaybePromise, MessageInput } from '@ottla/protocol'

/** A member's identity in one generation of its group, which the coordinator checks in every request. */
export interface Generation {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The generation of the group, which grows with each rebalance. */
  readonly generationId: number
  /** The protocol that the coordinator selected for the group. */
  readonly protocolName: string
}

/** The metadata that one member sent in JoinGroup. */
export interface JoinedMember {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The `group.instance.id` of a static member. Other members have none. */
  readonly groupInstanceId: string | null
  /** The data that the member has sent for the chosen protocol. */
  readonly metadata: Uint8Array
}

/** The input of the group leader's assignment. */
export interface Round extends Generation {
  /** All members of this generation. */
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
  prepareJoin?(options: {
    /** The generation that is ending. */
    readonly generation: Generation | undefined
    /** Whether the member was removed from the group, so that others may already own its assignment. */
    readonly isLost: boolean
  }): void | Promise<void>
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
  /** How long to wait for the response, in milliseconds. */
  readonly timeoutMs?: number
  /** The highest version of the API to use. */
  readonly versionMax?: number
  /** Uses a connection that is not blocked by a pending JoinGroup or SyncGroup. */
  readonly isUrgent?: boolean
}
