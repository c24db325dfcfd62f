import type { ConfigCheck } from '../operations/configs.ts'
import { type ControllerApi, controllerApis } from './controller-apis.ts'

/**
 * The interface for all metadata changes, with one method for each entry of `controllerApis`. A method resolves only
 * after its records are committed and the image that contains them is published.
 *
 * A method rejects with `KafkaError` only if the whole request fails.
 */
export type Controller = {
  readonly [Name in keyof typeof controllerApis]: Method<(typeof controllerApis)[Name]>
}

type Method<Row> =
  Row extends ControllerApi<infer Request, infer Response>
    ? (request: Request, context: ControllerContext) => Promise<Response>
    : never

export interface ControllerContext {
  readonly apiVersion: number
  /** The caller's principal, such as `User:ANONYMOUS`. */
  readonly principal: string
  /** The client's address. Absent if a broker sends the request on its own behalf. */
  readonly clientHost?: string
  readonly clientId?: string | null
  /** True if the caller is a node that retries on the next controller when this one loses leadership. */
  readonly asksOn?: boolean
  /** The deadline on the monotonic clock. A change that has not started by then fails with REQUEST_TIMED_OUT. */
  readonly deadlineMs?: number
  /**
   * Authorizes a change of settings against the controller's latest state, which a handler's image may lag behind. It is
   * not forwarded, because the handler on the active controller's node provides its own.
   */
  readonly checkConfigs?: ConfigCheck
}

/** The context of a request that a node sends on its own behalf. */
export const NODE_CONTEXT: ControllerContext = { apiVersion: 0, principal: 'User:ANONYMOUS' }

/** Sends a request to the active controller and returns its response. */
export type Submit = <Request, Response>(
  row: ControllerApi<Request, Response>,
  request: Request,
  context: ControllerContext,
) => Promise<Response>

/**
 * Builds a `Controller` whose methods all call `submit`. Only `submit` needs to know where the active controller is.
 */
export function controllerBehind(submit: Submit): Controller {
  const methods = Object.entries(controllerApis).map(([name, row]) => [
    name,
    (request: unknown, context: ControllerContext) => submit(row as ControllerApi<unknown, unknown>, request, context),
  ])
  return Object.fromEntries(methods) as Controller
}
