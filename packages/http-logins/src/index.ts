export { Caller } from './caller.ts'
export { type CallerLimits, callerSettingsOf, type KafkaAccess } from './caller-settings.ts'
export { Callers, type CallersOptions } from './callers.ts'
export { loginsOf, type PasswordMechanism, passwordMechanisms } from './credentials.ts'
