import { type ControllerApi, controllerApis } from './controller-apis.ts'

/**
 * Where every change of metadata goes: one method for each row of `controllerApis`, in the shape of the request itself.
 * Nothing is answered before its records are committed and the image that has them is published.
 *
 * A method rejects with `KafkaError` only where the whole request fails.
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
  /** Who asks, such as `User:ANONYMOUS`. */
  readonly principal: string
  /** The address of the client that asks; absent where a broker asks for itself. */
  readonly clientHost?: string
  readonly clientId?: string | null
  /** The caller is a node, which asks the next controller where this one has lost its epoch. */
  readonly asksOn?: boolean
  /** On the monotonic clock; a change that has not begun by then is answered with REQUEST_TIMED_OUT. */
  readonly deadlineMs?: number
}

/** Of a request that a node makes for itself. */
export const NODE_CONTEXT: ControllerContext = { apiVersion: 0, principal: 'User:ANONYMOUS' }

/** Takes a request to the active controller and brings back its answer. */
export type Submit = <Request, Response>(
  row: ControllerApi<Request, Response>,
  request: Request,
  context: ControllerContext,
) => Promise<Response>

/** The controller behind `submit`, which is the only thing that depends on where the active controller is. */
export function controllerBehind(submit: Submit): Controller {
  const methods = Object.entries(controllerApis).map(([name, row]) => [
    name,
    (request: unknown, context: ControllerContext) => submit(row as ControllerApi<unknown, unknown>, request, context),
  ])
  return Object.fromEntries(methods) as Controller
}
