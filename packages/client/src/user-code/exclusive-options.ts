/**
 * Types that reject options which exclude each other. They reject only an option that is certainly set, so that a value
 * of a declared options type, in which everything is optional, still compiles.
 */

type Given = NonNullable<unknown>

/** Infers `Options` from the argument, without adding its properties to the parameter. A misspelt one so stays an error. */
type Infer<Options> = [Options] extends [never] ? Options : unknown

type Rule<Options, If, Then> = [Options] extends [If] ? Then : unknown

/** Rejects the options of an `onFailure` that exclude each other. */
export type ExclusivePolicy<Options> = Rule<
  Options,
  { onFailure: { waitsForOutages: false } },
  { onFailure?: { needsEvidence?: false | undefined; isTransient?: undefined } }
> &
  Rule<
    Options,
    { onFailure: { retryTopics: readonly unknown[]; deadLetterTopic?: undefined } },
    { onFailure?: { retryTopics: readonly never[] } }
  >

/** Rejects the options of a `run` that exclude each other. */
export type ExclusiveRun<Options> = Infer<Options> &
  NoInfer<
    ExclusivePolicy<Options> &
      Rule<Options, { eachRecord: Given }, { eachRecords?: undefined; eachBatch?: undefined }> &
      Rule<Options, { eachRecords: Given }, { eachBatch?: undefined }> &
      Rule<Options, { by: 'key' }, { eachRecords?: undefined; eachBatch?: undefined }>
  >

/** Also rejects the options that a consumer group has only for some of its handlers. */
export type ExclusiveConsumerRun<Options> = ExclusiveRun<Options> &
  NoInfer<
    Rule<Options, { eachBatch: Given }, { onFailure?: undefined; batch?: undefined }> &
      Rule<Options, { eachRecord: Given; producer?: undefined }, { batch?: undefined }>
  >
