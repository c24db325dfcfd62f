import type { Difference } from './difference.ts'
import type { Step } from './outcome.ts'

/** An intentional difference from Kafka. `docs/migrate/differences.md` has a row with the same title. */
export interface KnownDifference {
  readonly title: string
  readonly cases: RegExp
  readonly steps?: RegExp
  /** A pattern that the path of every difference must match. */
  readonly paths?: RegExp
  /** A pattern that every value from the reference broker must match. */
  readonly values?: RegExp
  /** Set if the reference broker does not respond. */
  readonly isSilence?: true
}

export const knownDifferences: readonly KnownDifference[] = [
  {
    title: 'APIs that are not served',
    cases: /ApiVersions|trailing bytes/,
    paths: /^(apiKeys\.\d+(\.minVersion)?|(supported|finalized)Features\.(group|transaction|kraft)\.version)$/,
  },
  {
    title: 'APIs that are not served',
    cases: /^update features/,
    steps: /^levels/,
    paths: /^(apiKeys\.|(supported|finalized)Features\.kraft\.version$)/,
  },
  {
    title: 'Impossible topologies of streams groups',
    cases: /^streams groups/,
    values: /UNKNOWN_SERVER_ERROR|^null$/,
    paths: /^error(Code|Message)$/,
  },
  { title: 'A new topology for a streams group', cases: /^streams groups/, steps: /brings another topology$/ },
  { title: 'Tasks in heartbeat responses', cases: /^streams groups/, steps: /^(a takes over|a has not revoked)/ },
  {
    title: 'Endpoints of a streams group',
    cases: /^streams groups/,
    steps: /^(b moves|moved|c joins in the process|one process|after the restart)/,
    paths: /^partitionsByUserEndpoint$/,
  },
  {
    title: 'Errors of share groups',
    cases: /^share groups/,
    paths: /(^e|\.e|\.acknowledgeE)rrorMessage$/,
    values: /^null$/,
  },
  { title: 'Errors of share groups', cases: /^share groups: unknown partitions/, steps: /^an unknown topic$/ },
  { title: 'Records that a ShareFetch gets', cases: /^share groups: limits/, steps: /^an exact limit across batches$/ },
  {
    title: 'Share partitions after a change',
    cases: /^share groups/,
    steps: /^(closing has released the rest|and so do its locks|the log was trimmed|after that|from the new start)$/,
  },
  { title: 'Start offset of a share partition', cases: /^share groups/, paths: /\.startOffset$/ },
  {
    title: 'Connections beyond the limit',
    cases: /^connection: more than max.connections$/,
    steps: /too many$/,
    isSilence: true,
  },
  {
    title: 'What is named twice',
    cases: /^coordinators: transactions described/,
    steps: /^one twice$/,
    paths: /^transactionStates$/,
  },
  {
    title: 'Silence',
    cases: /./,
    isSilence: true,
  },
  {
    title: 'Fetch for old consumers',
    cases: /^fetch|magic/,
    steps: /^v[0-3] |read by v[0-3]/,
    paths: /\.records\[\d+\]$/,
    values: /^undefined$/,
  },
  {
    title: 'ListOffsets version 0 by time',
    cases: /^list offsets: every/,
    steps: /^v0 .* at \d/,
    paths: /oldStyleOffsets\[\d\]$/,
  },
  {
    title: 'Topic settings of 3.9',
    cases: /^create topics: odd/,
    steps: /^(a version of the format|down-conversion|the old timestamp difference)$/,
  },
  {
    title: 'Topic settings of 3.9',
    cases: /^describe configs: topics/,
    steps: /^v0 /,
    paths:
      /(isDefault|group\.enable|decompressed\.message\.bytes|copy\.lag\.\w+|message\.(downconversion\.enable|format\.version|timestamp\.difference\.max\.ms|timestamp\.after\.max\.ms\.value))$/,
  },
  {
    title: "A denied change of a broker's settings",
    cases: /^rights: settings/,
    steps: /AlterConfigs broker /,
    paths: /errorMessage$/,
    values: /^null$/,
  },
  { title: "Ottla's own settings", cases: /^describe configs: a whole broker/, values: /^undefined$/ },
  {
    title: 'Levels of the log',
    cases: /^describe configs: brokers/,
    steps: /type 8 '0?1'$/,
    paths: /\.root\.(value|readOnly|documentation)$/,
  },
  {
    title: 'Errors where Kafka stumbles',
    cases: /^consumer groups: offsets$/,
    steps: /^a non-member fetches at an epoch$/,
    paths: /errorCode$/,
    values: /UNKNOWN_SERVER_ERROR/,
  },
  {
    title: 'Errors where Kafka stumbles',
    cases: /^(metadata: every|describe topic partitions|incremental alter configs: topics|produce: odd)/,
    steps: /^(v1[23] neither name nor id|one empty|(an unknown|a negative) operation|cut to forty bytes|length 20)/,
  },
  {
    title: 'Errors where Kafka stumbles',
    cases: /^alter user SCRAM/,
    steps: /^no password$/,
  },
  {
    title: 'Refused changes of loggers',
    cases: /^rights: settings$/,
    steps: /AlterConfigs logger as /,
    paths: /\.error(Code|Message)$/,
    values: /^("INVALID_REQUEST"|null)$/,
  },
  {
    title: 'Client quotas',
    cases: /^alter client quotas/,
    steps: /^(an entity twice: then|an address by name)/,
  },
  {
    title: 'Repeated batches after a crash',
    cases: /^idempotence: after a kill/,
    steps: /^sequence 4 again$/,
    paths: /\.(errorCode|baseOffset|logAppendTimeMs)$/,
    values: /^("OUT_OF_ORDER_SEQUENCE_NUMBER"|-1)$/,
  },
  { title: 'A static member repeats its join', cases: /^consumer groups: static members/, steps: /^the same again$/ },
  {
    title: 'Groups that become classic',
    cases: /group migration: /,
    steps: /, as classic$/,
    paths: /\.memberAssignment$/,
  },
  {
    title: 'Recoded records',
    cases: /^produce: odd batches, (any timestamps, )?recompressed/,
    steps: /^body: (.* length -2|a header that is no UTF-8|negative timestamp delta), read$/,
    paths: /\.records\[0\]\.(records|baseTimestamp)$/,
  },
  {
    title: 'Text that is not UTF-8',
    cases: /lengths that mean null/,
    steps: /^invalid UTF-8/,
  },
]

export function knownReasonFor(caseName: string, step: Step, differences: readonly Difference[]): string | undefined {
  const known = knownDifferences.find(
    ({ cases, steps, paths, values, isSilence }) =>
      cases.test(caseName) &&
      (steps?.test(step.name) ?? true) &&
      differences.every(({ path }) => paths?.test(path) ?? true) &&
      differences.every(({ expected }) => values?.test(String(JSON.stringify(expected))) ?? true) &&
      (!isSilence || differences.every(({ path, expected }) => path === '' && expected === 'silence')),
  )
  return known?.title
}
