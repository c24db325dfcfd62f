/** The types that the console's web page shares with its server. This entry point contains no runtime code. */
import type { changes, reads } from './calls/index.ts'

export type { Operation } from '@ottla/client'
export type { Chart } from '@ottla/platform/history'
export type { Page } from './calls/call.ts'
export type { FormField } from './calls/connector-form.ts'
export type { Content, Message } from './messages/message.ts'
export type { SearchEvent } from './messages/search.ts'
export type { FirstView } from './routes/first-view.ts'
export type { SessionInfo } from './routes/sign-in-routes.ts'
export type { LiveEvent } from './routes/sockets.ts'
export type { SqlEvent, SqlRow } from './sql/query-results.ts'
export type { SqlEntity } from './sql/sql-requests.ts'

type Calls = typeof reads & typeof changes

export type ReadName = keyof typeof reads
export type ChangeName = keyof typeof changes
export type InputOf<Name extends keyof Calls> = Parameters<Calls[Name]['run']>[1]
export type ResultOf<Name extends keyof Calls> = Awaited<ReturnType<Calls[Name]['run']>>
