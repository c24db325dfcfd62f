import {
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  alterUserScramCredentialsApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles AlterUserScramCredentials by forwarding it to the controller. */
export const handler = defineNodeHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>({
  api: alterUserScramCredentialsApi,

  async handle(request, context) {
    const { controller } = context.access.cluster('ALTER')
    // Copy the bytes, because the controller may read them after the connection has closed and the request's memory is
    // reused.
    const upsertions = request.upsertions.map(({ salt, saltedPassword, ...upsertion }) => ({
      ...upsertion,
      salt: salt.slice(),
      saltedPassword: saltedPassword.slice(),
      unknownTags: (upsertion.unknownTags ?? []).map(({ tag, bytes }) => ({ tag, bytes: Uint8Array.from(bytes) })),
    }))
    return controller.alterUserScramCredentials({ ...request, upsertions }, controllerContext(context))
  },

  failed({ deletions, upsertions }, errorCode, _context, errorMessage) {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
    return { results: [...users].map((user) => ({ user, errorCode, errorMessage })) }
  },
})
