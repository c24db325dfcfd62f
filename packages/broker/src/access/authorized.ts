import type { Controller } from '@ottla/controller'
import type { TopicImage } from '@ottla/metadata'
import type { ErrorName, Uuid } from '@ottla/protocol'
import type { FileRange } from '@ottla/storage'
import type { PartitionId, Replicas } from '../replica/replicas.ts'

declare const authorized: unique symbol

/**
 * Marks a resource that the caller is authorized to use. The replicas and the controller accept only such values from
 * handlers, and only this folder creates them, so a handler that skips authorization does not compile.
 */
export type Authorized<Thing> = Thing & { readonly [authorized]: true }

export interface AuthorizedTopic extends TopicImage {
  readonly id: Authorized<Uuid>
}

/**
 * The operations on this broker's replicas, typed so that they accept only topic ids that have been authorized. Log
 * directory operations are excluded because they need a cluster ACL.
 */
export type AuthorizedReplicas = {
  readonly [Name in Exclude<
    keyof Replicas,
    'alterLogDirs' | 'describeLogDirs' | 'describeTiering' | 'endWaits' | 'reportDamage'
  >]: (...parameters: WithAuthorizedIds<Parameters<Replicas[Name]>>) => ReturnType<Replicas[Name]>
}

/** `T` with every topic id, at any depth, marked as `Authorized`. */
export type WithAuthorizedIds<T> = T extends Uint8Array | FileRange | ((...parameters: never[]) => unknown)
  ? T
  : T extends PartitionId
    ? Omit<T, 'topicId'> & { readonly topicId: Authorized<Uuid> }
    : T extends object
      ? { [Key in keyof T]: WithAuthorizedIds<T[Key]> }
      : T

/**
 * Controller operations that need an ACL on each resource in the request. For those that need a cluster ACL, see
 * `Access.cluster`.
 */
export interface AuthorizedController {
  readonly createTopics: Changing<'createTopics', 'topics'>
  readonly deleteTopics: Changing<'deleteTopics', 'topics' | 'topicNames'>
  readonly createPartitions: Changing<'createPartitions', 'topics'>
  readonly alterConfigs: Changing<'alterConfigs', 'resources'>
  readonly incrementalAlterConfigs: Changing<'incrementalAlterConfigs', 'resources'>
}

type Changing<Method extends keyof Controller, List extends keyof Parameters<Controller[Method]>[0]> = (
  request: WithAuthorizedEntries<Parameters<Controller[Method]>[0], List>,
  context: Parameters<Controller[Method]>[1],
) => ReturnType<Controller[Method]>

type WithAuthorizedEntries<Request, List extends keyof Request> = Omit<Request, List> & {
  [Name in List]: Request[Name] extends (infer Entry)[] ? Authorized<Entry>[] : never
}

/**
 * Splits the entries of a request into authorized and denied entries. An entry is denied if `rejectionOf` returns an
 * error for it.
 */
export function partitionByAuthorization<Entry>(
  entries: readonly Entry[],
  rejectionOf: (entry: Entry) => ErrorName | undefined,
): { readonly allowed: Authorized<Entry>[]; readonly rejected: Entry[] } {
  const allowed: Authorized<Entry>[] = []
  const rejected: Entry[] = []
  for (const entry of entries) {
    if (rejectionOf(entry) === undefined) allowed.push(entry as Authorized<Entry>)
    else rejected.push(entry)
  }
  return { allowed, rejected }
}
