import {
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  alterUserScramCredentialsApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** AlterUserScramCredentials: by way of the controller, which keeps them. */
export const handler = defineNodeHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>({
  api: alterUserScramCredentialsApi,

  async handle(request, context) {
    const { controller } = context.access.cluster('ALTER')
    // Copies: the controller may look at them when the connection, and with it the memory of the request, is gone.
    const upsertions = request.upsertions.map(({ salt, saltedPassword, ...upsertion }) => ({
      ...upsertion,
      salt: salt.slice(),
      saltedPassword: saltedPassword.slice(),
    }))
    return controller.alterUserScramCredentials({ ...request, upsertions }, controllerContext(context))
  },

  failed({ deletions, upsertions }, errorCode, _context, errorMessage) {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
    return { results: [...users].map((user) => ({ user, errorCode, errorMessage })) }
  },
})
