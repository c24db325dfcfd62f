import type { Client } from '@ottla/client'
import type { LinkImage } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'

/** The state of a linked partition on its leader. */
export interface LinkedPartitionStatus {
  readonly topicId: Uuid
  readonly partition: number
  readonly leaderEpoch: number
  /** The high watermark of the copy. */
  readonly copiedOffset: number
  /** The source's high watermark when this leader last saw it, or -1. */
  readonly sourceEndOffset: number
  /** Whether this leader has checked that the source's log continues the copy. A planned promotion needs that. */
  readonly isVerified: boolean
  /** Whether copying has stopped in this leader epoch, no transaction is open, and the whole log is committed. */
  readonly isSealed: boolean
  /** Whether sealing has aborted a transaction of the source. */
  readonly hasAborted: boolean
  /** The highest producer id in the partition's producer state, or -1. It is needed only once the log is sealed. */
  readonly producerIdMax: number
  /** The error that currently holds up copying, and is being retried. */
  readonly problem: string | null
}

/** The services that the control plane provides to the code that copies records. */
export interface LinkControl {
  /** Creates a client of the source with this broker's credentials, without connecting. The caller closes it. */
  openSource(link: LinkImage): Promise<Client>
  /** Fails a topic, or stores a warning for it. Rejects if the controller has not confirmed it, and may be repeated. */
  reportTopic(topicId: Uuid, state: 'failed' | 'copying', cause: string): Promise<void>
}
