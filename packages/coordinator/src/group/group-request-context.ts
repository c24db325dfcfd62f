/** The client that sent a group request, and the request's API version. */
export interface GroupRequestContext {
  readonly apiVersion: number
  readonly clientId: string
  /** The client's address as it appears in records and descriptions, such as `/127.0.0.1`. */
  readonly clientHost: string
  /** Whether the client may describe a topic, for regex subscriptions. If absent, it may describe all topics. */
  readonly maySee?: (topicName: string) => boolean
}
