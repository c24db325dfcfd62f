import { api, field } from './notation.ts'

export const unregisterController = api({
  key: 94,
  name: 'UnregisterController',
  about: 'Removes the registration of a controller.',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    fields: [field('controllerId', 'int32', '0+')],
  },
  response: {
    fields: [
      field('throttleTimeMs', 'int32', '0+'),
      field('errorCode', 'int16', '0+'),
      field('errorMessage', 'string', '0+', { nullable: '0+' }),
    ],
  },
})
