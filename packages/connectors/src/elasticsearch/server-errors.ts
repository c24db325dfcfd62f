/** Explains the server's errors: the cause, then the remedy, and last the server's own text, which can quote a document. */
import { addDetails, addRemedy } from '@ottla/connect/internal/error-text'

export interface ServerError {
  readonly status: number
  readonly error?: { readonly type?: string; readonly reason?: string } | undefined
}

/** The first that matches `STATUS TYPE REASON` applies. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/^\d+ cluster_block_exception/, "Free disk space on the server, or remove the index's block"],
  [/^401/, 'Check connection.username and connection.password, or connection.api.key'],
  [/^403/, "Give the connector's user the permissions to create and write the index"],
  [/^413/, 'Lower bulk.size.bytes or batch.size'],
  [/^\d+ index_closed/, 'Open the index'],
  [/^\d+ invalid_index_name/, 'Rename the topic with RegexRouter'],
  [/Limit of total fields/, 'Raise index.mapping.total_fields.limit'],
  [/no write index/, 'Give the alias a write index'],
  [/pipeline with id/, 'Create the ingest pipeline that the index names'],
  [/shards open/, 'Delete indexes, or raise cluster.max_shards_per_node'],
]

export function explainServerError(
  { status, error }: ServerError,
  details = error?.reason,
  otherRemedy?: string,
): string {
  const cause = `the server answered ${[status, error?.type ?? []].flat().join(' ')}`
  const remedy =
    REMEDIES.find(([pattern]) => pattern.test(`${status} ${error?.type} ${error?.reason}`))?.[1] ?? otherRemedy
  return addDetails(remedy === undefined ? cause : addRemedy(cause, remedy), details)
}
