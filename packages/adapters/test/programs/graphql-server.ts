/** One schema, served by Yoga over SSE and by graphql-subscriptions over graphql-ws. */
import { createServer } from 'node:http'
import { createPubSub } from '@nodosum/adapters/graphql-subscriptions'
import { createEventTarget } from '@nodosum/adapters/graphql-yoga'
import { withFilter } from 'graphql-subscriptions'
import { useServer } from 'graphql-ws/use/ws'
import { createSchema, createYoga, createPubSub as createYogaPubSub } from 'graphql-yoga'
import { WebSocketServer } from 'ws'
import { joinCluster, serve } from './cluster-member.ts'

type Room = { room: string }
type Said = Room & { text: string }

class Message {
  readonly at = new Date('2030-06-01')
  readonly room: string
  readonly text: string

  constructor({ room, text }: Said) {
    this.room = room
    this.text = text
  }
}

function schemaOf(
  publish: (message: Message) => unknown,
  subscribe: (root: undefined, room: Room) => unknown,
) {
  return createSchema({
    typeDefs: `
      type Query { unused: Int }
      type Mutation { say(room: String!, text: String!): Boolean }
      type Subscription { said(room: String!): String! }`,
    resolvers: {
      Mutation: { say: (_: unknown, said: Said) => publish(new Message(said)) },
      Subscription: {
        said: {
          subscribe,
          resolve: ({ text, at }: Message) => `${text} in ${at.getUTCFullYear()}`,
        },
      },
    },
  })
}

const node = await joinCluster()
const engine = await createPubSub<{ said: Message }>(node)
const yoga = createYogaPubSub<{ said: [room: string, message: Message] }>({
  eventTarget: await createEventTarget(node, { name: 'yoga' }),
})
const sseSchema = schemaOf(
  (message) => yoga.publish('said', message.room, message),
  (_, { room }) => yoga.subscribe('said', room),
)
const wsSchema = schemaOf(
  (message) => engine.publish('said', message),
  withFilter<Message, Room>(
    () => engine.asyncIterableIterator('said'),
    (message, args) => message?.room === args?.room,
  ),
)
const server = createServer(createYoga({ schema: sseSchema, logging: false }).requestListener)
// No timeouts or pings, because the test pauses this process.
server.keepAliveTimeout = 0
useServer({ schema: wsSchema, connectionInitWaitTimeout: 0 }, new WebSocketServer({ server }), 0)
await serve(node, server)
