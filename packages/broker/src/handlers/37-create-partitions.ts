import { errorCodes } from '@ottla/protocol'
import {
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
  createPartitionsApi,
} from '@ottla/protocol/messages'
import { partitionByAuthorization } from '../access/authorized.ts'
import { defineNodeHandler } from '../server/handler.ts'
import { duplicateNames } from './admin/duplicate-names.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles CreatePartitions: authorizes the topics and forwards them to the controller. */
export const handler = defineNodeHandler<CreatePartitionsRequest, CreatePartitionsResponse>({
  api: createPartitionsApi,

  async handle(request, context) {
    const { topics, controller } = context.access
    const repeated = duplicateNames(request.topics.map(({ name }) => name))
    const { allowed, rejected } = partitionByAuthorization(request.topics, ({ name }) =>
      repeated.has(name) ? undefined : topics.rejectionOf('ALTER', name),
    )
    const answer = await controller.createPartitions(
      { ...request, topics: allowed },
      controllerContext(context, request.timeoutMs),
    )
    const errorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED
    return { ...answer, results: [...answer.results, ...rejected.map(({ name }) => ({ name, errorCode }))] }
  },

  failed(request, errorCode, _context, errorMessage) {
    return { results: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })) }
  },
})
