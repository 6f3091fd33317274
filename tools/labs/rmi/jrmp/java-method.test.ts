import { expect, test } from '@jest/globals';
import { parseMethod } from './java-method.js';

test('the hash of a method is that of Java', () => {
  // Observed in a call of a Java client.
  expect(parseMethod('String sayHello(User user)').hash).toBe(0x41acc5f31a0d1ee5n);
});

test.each([
  ['public abstract String sayHello(User) throws RemoteException;', ['LUser;'], 'Ljava/lang/String;'],
  ['void run()', [], 'V'],
  [
    'List<Map<String, int[]>> find(final int[] ids, String... names)',
    ['[I', '[Ljava/lang/String;'],
    'Ljava/util/List;',
  ],
  ['long[][] grid(double values[], org.example.Point at)', ['[D', 'Lorg/example/Point;'], '[[J'],
])('%s', (declaration, parameters, result) => {
  expect(parseMethod(declaration)).toMatchObject({ parameters, result });
});

test.each(['sayHello', 'sayHello(User)', 'String sayHello(User user', 'String sayHello(a b c)'])(
  '%s declares no method',
  (declaration) => {
    expect(() => parseMethod(declaration)).toThrow('Example');
  },
);
