/** Worker internals that Ottla's own connector packages use. They are not a stable API. */

export { findCopyEnd, isSameLog, readRestoreEpochs, type TopicOrigin } from '@ottla/client/parts'
export { messageOf, splitList as listOf } from '@ottla/platform'
export { atLeast, notEmpty, oneOf, positiveOrDefault } from './config/checks.ts'
export { definedEntries, sameProperties, withPrefix } from './config/properties.ts'
export { withOriginal } from './define/with-original.ts'
export { JavaPattern } from './java-formats.ts'
export { BUILT_IN_VERSION } from './runtime/plugins.ts'
export { pause } from './runtime/waiting.ts'
export { settingsOf } from './settings/connector-settings.ts'
export { optional, required } from './settings/setting.ts'
export { ensureTopic } from './storage/ensure-topic.ts'
