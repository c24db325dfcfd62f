export { isLoopback } from '@ottla/platform'
export { isProtectedUrl } from './access/oidc.ts'
export type { ClusterOptions, ConsoleOptions, Credentials, OidcOptions, SignInOptions } from './console-options.ts'
export { type RunningConsole, startConsole } from './console-server.ts'
