import type { RmiClient } from './jrmp/rmi-client.js';
import type { RmiServer } from './jrmp/rmi-server.js';

/** The Java interfaces of the objects, as a client declares them. All classes are in the default package. */
export const declarations = {
  HelloRmiDemo: 'String sayHello(User user)',
  Room: 'int join(Listener listener, int times)',
  Listener: 'void heard(String text)',
} as const;

const message = 'hello from TypeScript';

/** Binds `zm`, which receives an object as data, and `room`, which calls an object of the client. */
export function bindSharedObjects(server: RmiServer, client: RmiClient): void {
  server.bind('zm', server.export('zm', ['HelloRmiDemo'], { [declarations.HelloRmiDemo]: () => 'success' }));
  server.bind(
    'room',
    server.export('room', ['Room'], {
      [declarations.Room]: async ([listener, times], { callerHost }) => {
        const remote = await client.open(listener, callerHost);
        try {
          await remote.call(declarations.Listener, message);
        } finally {
          await remote.release();
        }
        return (42 + Number(times)) | 0;
      },
    }),
  );
}
