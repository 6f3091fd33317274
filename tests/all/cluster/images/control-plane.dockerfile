# Stand-ins for the images that kubeadm starts, with the real programs. They share the layer of the shop's servers,
# which each node needs anyway.

FROM cluster-test/servers AS kube-apiserver
COPY control-plane/kube-apiserver /usr/local/bin/

FROM cluster-test/servers AS kube-controller-manager
COPY control-plane/kube-controller-manager /usr/local/bin/

FROM cluster-test/servers AS kube-scheduler
COPY control-plane/kube-scheduler /usr/local/bin/

FROM cluster-test/servers AS kube-proxy
COPY control-plane/iptables /
COPY control-plane/kube-proxy /usr/local/bin/

FROM cluster-test/servers AS etcd
COPY control-plane/etcd /usr/local/bin/
COPY control-plane/start-etcd /usr/local/sbin/etcd

FROM cluster-test/servers AS coredns
COPY control-plane/coredns /usr/local/bin/
COPY control-plane/Corefile /etc/
# The shell drops kubeadm's arguments, which name another Corefile.
ENTRYPOINT ["sh", "-c", "exec coredns -conf /etc/Corefile"]

FROM cluster-test/servers AS pause
COPY control-plane/catatonit /usr/local/bin/
USER 65535
ENTRYPOINT ["catatonit", "-P"]
